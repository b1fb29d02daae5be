#!/bin/sh
# Writes this directory's test keys and stores with OpenSSL 3 and keytool. The keys protect nothing.
set -eu
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12 ./*.jceks
kt() { keytool -J-XX:TieredStopAtLevel=1 -noprompt "$@"; }

for ca in other-ca ca; do
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout ca.key -subj "/CN=$ca" -days 36500 -out $ca.pem
done
openssl req -newkey rsa:2048 -noenc -keyout key.pem -subj /CN=kafka.test |
	openssl x509 -req -CA ca.pem -CAkey ca.key -days 36500 -out cert.pem
rm ca.key

openssl x509 -in ca.pem -outform DER -out ca.der
openssl crl2pkcs7 -nocrl -certfile ca.pem -out ca.p7b
openssl pkcs8 -topk8 -in key.pem -nocrypt -outform DER -out key.der
openssl pkcs8 -topk8 -in key.pem -passout pass:key-secret -out key-aes.pem
openssl pkcs8 -topk8 -in key.pem -passout pass:key-secret -v1 PBE-SHA1-3DES -out key-3des.pem
openssl rsa -traditional -aes256 -in key.pem -passout pass:key-secret -out key-traditional.pem
openssl pkcs12 -export -in cert.pem -inkey key.pem -certfile ca.pem -name client -passout pass:store-secret -out openssl.p12
openssl pkcs12 -export -legacy -in cert.pem -inkey key.pem -passout pass:store-secret -out legacy.p12
openssl pkcs12 -export -nokeys -in ca.pem -passout pass:store-secret -out unmarked.p12

kt -importcert -file ca.pem -storepass store-secret -storetype JKS -keystore trust.jks
kt -importcert -file ca.pem -storepass store-secret -storetype JCEKS -keystore trust.jceks
kt -importcert -file ca.pem -storepass store-secret -keystore trust.p12
kt -importcert -file other-ca.pem -storepass store-secret -keystore keytool.p12
set -- -importkeystore -srckeystore openssl.p12 -srcstorepass store-secret -srcalias client -deststorepass store-secret
kt "$@" -destkeystore keytool.p12
kt "$@" -destkeystore keytool.jks -deststoretype JKS -destkeypass key-secret
