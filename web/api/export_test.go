package api

// The OpenAPI file is generated from these types.
type (
	ForecastsBody = jsonReport
	LossesBody    = jsonLosses
	HistoryBody   = jsonHistory
	Float         = jsonFloat
)
