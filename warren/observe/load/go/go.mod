module warren/load

go 1.26

require github.com/rabbitmq/amqp091-go v1.16.0

require github.com/HdrHistogram/hdrhistogram-go v1.4.0
