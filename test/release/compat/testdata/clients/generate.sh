#!/bin/sh
# Writes this directory's stores with OpenSSL 3 and keytool. The keys protect nothing.
set -eu
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12
kt() { keytool -J-XX:TieredStopAtLevel=1 -noprompt "$@"; }
key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"

for ca in other-ca ca; do
	openssl req -x509 $key -keyout ca.key -subj "/CN=$ca" -days 36500 -out $ca.pem
done
for user in bob alice; do
	openssl req $key -keyout user.key -subj /CN=$user | openssl x509 -req -CA ca.pem -CAkey ca.key -days 36500 -out user.pem
	openssl pkcs12 -export -in user.pem -inkey user.key -certfile ca.pem -name $user -passout pass:secret -out keystore.p12
	kt -importkeystore -srckeystore keystore.p12 -srcstorepass secret -destkeystore two.jks -deststoretype JKS -deststorepass secret
done
cp keystore.p12 mixed.p12
kt -importcert -file other-ca.pem -storepass secret -keystore mixed.p12
rm ca.key other-ca.pem user.key user.pem
