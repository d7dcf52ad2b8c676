// Command load publishes with a window of confirms, and measures the age of what consumers receive.
// `warren load` and the benchmarks build and run it.
//
// Orders are JSON on its standard input, since other users can see arguments. It prints lines of JSON; the
// last is the result. Publishers and consumers are one process, so they share a clock.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Orders say what to do.
type Orders struct {
	Trust
	URL     string `json:"url"`     // where to publish, amqps://user:password@host:port/vhost
	Read    []Read `json:"read"`    // a consumer for each
	Purge   *Read  `json:"purge"`   // a queue to empty, and nothing else to do
	Publish Load   `json:"publish"` // what to publish
	// Deliveries that each confirmed message causes, and the seconds after the end in which all must arrive.
	Deliveries int64   `json:"deliveries"`
	Wait       float64 `json:"wait"`
	// Attended runs print a Sample each second, and stop at further input, at its end, or at a resource alarm.
	Attended bool `json:"attended"`
}

// Load is what is published.
type Load struct {
	Exchange   string   `json:"exchange"`
	Keys       []string `json:"keys"` // used in turn
	Publishers int      `json:"publishers"`
	Seconds    float64  `json:"seconds"`
	Rate       float64  `json:"rate"`   // messages a second of all publishers; 0: as many as are confirmed
	Window     int      `json:"window"` // messages of a publisher that may wait for their confirm
	Size       int      `json:"size"`   // bytes of a message
}

// Read is a queue.
type Read struct {
	URL    string `json:"url"`
	Queue  string `json:"queue"`
	Stream bool   `json:"stream"`
}

// Sample is what happened since the one before.
type Sample struct {
	Second    float64 `json:"second"`
	Published Summary `json:"published"`
	Arrived   Summary `json:"arrived"`
}

// Result is what came of a run that began.
type Result struct {
	Published Summary `json:"published"`
	Refused   int64   `json:"refused"`
	Arrived   Summary `json:"arrived"`
	Failure   string  `json:"failure"` // why it ended early or incomplete
}

func work(input io.Reader, output io.Writer) error {
	var orders Orders
	decoder := json.NewDecoder(input)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&orders); err != nil {
		return errors.Join(errors.New("orders are JSON"), err)
	}
	if orders.Purge != nil {
		return purge(orders.Trust, *orders.Purge)
	}
	load := orders.Publish
	if load.Window < 1 || load.Publishers < 1 || len(load.Keys) < 1 || load.Size < headerBytes {
		return fmt.Errorf("a publisher, a key, a window of 1 and %d bytes are the least", headerBytes)
	}
	wanted, stop := context.WithCancel(context.Background())
	defer stop()
	if orders.Attended {
		go func() {
			decoder.More()
			stop()
		}()
	}
	encoder := json.NewEncoder(output)
	result, err := run(wanted, orders, func(sample Sample) {
		if orders.Attended && encoder.Encode(sample) != nil {
			stop()
		}
	})
	if err != nil {
		return err
	}
	return encoder.Encode(result)
}

func main() {
	if err := work(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
