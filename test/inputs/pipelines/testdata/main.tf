# Each input has the attributes of a kafka_topic. terraform_data is built in, so no provider is downloaded.

variable "password" {
  default   = "hunter2"
  sensitive = true
}

variable "change" {
  default = "none"
}

resource "terraform_data" "source" {
  input = var.change == "unknown" ? "1000" : "2000"
}

resource "terraform_data" "orders" {
  triggers_replace = var.change == "replacement"
  input = {
    name     = "orders"
    password = var.password
    config   = { for name, value in { "retention.ms" = "2592000000", "segment.ms" = "3600000" } : name => value if var.change != "update" || name != "retention.ms" }
  }
}

resource "terraform_data" "clicks" {
  input = {
    name   = "clicks"
    config = { "retention.ms" = terraform_data.source.output }
  }
}
