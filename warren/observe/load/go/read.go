package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const prefetch = 1000

// read is consume, repeated while a new stream has no replica yet on the broker that answers.
func read(trust Trust, queue Read, seen *tally) (*session, error) {
	for attempt := 1; ; attempt++ {
		channel, err := consume(trust, queue, seen)
		var refusal *amqp.Error
		if !queue.Stream || attempt == 60 || !errors.As(err, &refusal) || refusal.Code != amqp.PreconditionFailed {
			return channel, err
		}
		time.Sleep(250 * time.Millisecond)
	}
}

// consume starts a consumer that measures the age of each message at its arrival, and acknowledges it.
func consume(trust Trust, queue Read, seen *tally) (*session, error) {
	channel, err := dial(trust, queue.URL)
	if err != nil {
		return nil, err
	}
	if err := channel.Qos(prefetch, 0, false); err != nil {
		return nil, errors.Join(err, channel.Close())
	}
	var arguments amqp.Table
	if queue.Stream {
		arguments = amqp.Table{"x-stream-offset": "next"}
	}
	deliveries, err := channel.Consume(queue.Queue, "", false, false, false, false, arguments)
	if err != nil {
		return nil, errors.Join(err, channel.Close())
	}
	began := time.Now()
	go func() {
		for delivery := range deliveries {
			now := time.Now()
			if delivery.Ack(false) != nil {
				break
			}
			if age, own := age(delivery, began, now); own {
				seen.arrived.add(age)
			}
		}
		seen.fail(fmt.Errorf("a consumer of %s lost its channel or its queue", queue.Queue))
	}()
	return channel, nil
}

// age of a message of this run. What was published before it began does not count.
func age(delivery amqp.Delivery, began, now time.Time) (time.Duration, bool) {
	if delivery.Type != mark || len(delivery.Body) < headerBytes {
		return 0, false
	}
	sent := time.Unix(0, int64(binary.BigEndian.Uint64(delivery.Body)))
	return now.Sub(sent), sent.After(began)
}
