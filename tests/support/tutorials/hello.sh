# Declares a queue, sends a message and prints what it receives: `hello.sh URI CA_FILE QUEUE`.
set -e
amqp-declare-queue --url "$1" --cacert "$2" --durable --queue "$3" >/dev/null
amqp-publish --url "$1" --cacert "$2" --routing-key "$3" --body 'Hello World!'
amqp-consume --url "$1" --cacert "$2" --queue "$3" --count 1 cat
