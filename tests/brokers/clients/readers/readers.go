// RabbitMQ's two clients for Go, each with its own recovery. Each prints its name and what it gets.
package main

import (
	"fmt"
	"os"

	amqp091 "github.com/rabbitmq/amqp091-go"
	"github.com/rabbitmq/rabbitmq-stream-go-client/pkg/amqp"
	"github.com/rabbitmq/rabbitmq-stream-go-client/pkg/ha"
	"github.com/rabbitmq/rabbitmq-stream-go-client/pkg/stream"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	address := "://app:app@127.0.0.1:"
	options := stream.NewEnvironmentOptions().SetUri("rabbitmq-stream" + address + os.Getenv("STREAM") + "/%2f")
	first := stream.NewConsumerOptions().SetOffset(stream.OffsetSpecification{}.First())
	must(ha.NewReliableConsumer(must(stream.NewEnvironment(options)), "go-stream", first,
		func(_ stream.ConsumerContext, message *amqp.Message) {
			fmt.Printf("go-stream %s\n", message.GetData())
		}))

	config := amqp091.Config{Recovery: &amqp091.Recovery{}}
	channel := must(must(amqp091.DialConfig("amqp"+address+os.Getenv("AMQP"), config)).Channel())
	for delivery := range must(channel.Consume("go", "", true, false, false, false, nil)) {
		fmt.Printf("go %s\n", delivery.Body)
	}
	select {}
}
