package main

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// headerBytes hold when a message was due, in nanoseconds since the epoch.
const headerBytes = 8

var errEnded = errors.New("a publisher lost its channel before all was confirmed")

// receive matches confirms with what they are for: both come in the order of publishing. Each frees a place
// in the window. `due` is closed when there will be no more.
func receive(confirms <-chan amqp.Confirmation, due <-chan time.Time, window <-chan bool, seen *tally) error {
	for began := range due {
		confirm, more := <-confirms
		if !more {
			return errEnded
		}
		if confirm.Ack {
			seen.confirmed.add(time.Since(began))
		} else {
			seen.refused.Add(1)
		}
		<-window
	}
	return nil
}

// publish keeps up to `Window` messages waiting for their confirm. With a rate, a message is published when
// it is due, as long as the window has room, and its latency counts from when it was due: what waited
// because the broker was slow is not left out. Publishers take turns, this one at place `place`.
func publish(wanted context.Context, channel *session, load Load, place int, start time.Time, seen *tally) error {
	confirms := channel.NotifyPublish(make(chan amqp.Confirmation, load.Window))
	waiting, window := make(chan time.Time, load.Window), make(chan bool, load.Window)
	ended := make(chan error, 1)
	go func() { ended <- receive(confirms, waiting, window, seen) }()
	body := make([]byte, load.Size)
	for number := 0; ; number++ {
		select {
		case window <- true:
		case err := <-ended:
			return err
		}
		due := time.Now()
		if load.Rate > 0 {
			due = start.Add(seconds(float64(number*load.Publishers+place) / load.Rate))
			select {
			case <-time.After(time.Until(due)):
			case <-wanted.Done():
			}
		}
		if wanted.Err() != nil || due.Sub(start) >= seconds(load.Seconds) {
			close(waiting)
			return <-ended
		}
		waiting <- due
		binary.BigEndian.PutUint64(body, uint64(due.UnixNano()))
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Type: mark, Body: body}
		key := load.Keys[(number+place)%len(load.Keys)]
		if channel.Publish(load.Exchange, key, false, false, message) != nil {
			return errEnded
		}
	}
}
