package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// tally is what publishers and consumers have seen.
type tally struct {
	confirmed, arrived *meter
	refused            atomic.Int64
	publishing         atomic.Int64 // publishers that have not ended
	failed             chan error
}

func newTally() *tally {
	return &tally{confirmed: newMeter(), arrived: newMeter(), failed: make(chan error, 1)}
}

// fail keeps the first error.
func (t *tally) fail(err error) {
	select {
	case t.failed <- err:
	default:
	}
}

// outstanding says what is still waited for; nil if nothing is.
func (t *tally) outstanding(deliveries int64) error {
	if t.publishing.Load() > 0 {
		return errors.New("not all confirms arrived")
	}
	if found, wanted := t.arrived.count(), deliveries*t.confirmed.count(); found < wanted {
		return fmt.Errorf("%d of %d deliveries arrived", found, wanted)
	}
	return nil
}

func seconds(number float64) time.Duration { return time.Duration(number * float64(time.Second)) }

// run connects everybody before the clock starts. An error means that nothing was published.
func run(wanted context.Context, orders Orders, tell func(Sample)) (Result, error) {
	seen, load := newTally(), orders.Publish
	var sessions []*session
	defer func() {
		var closing sync.WaitGroup
		for _, one := range sessions {
			closing.Go(func() { one.Close() })
		}
		closing.Wait()
	}()
	for _, queue := range orders.Read {
		channel, err := read(orders.Trust, queue, seen)
		if err != nil {
			return Result{}, fmt.Errorf("reading %s: %w", queue.Queue, err)
		}
		sessions = append(sessions, channel)
	}
	for range load.Publishers {
		channel, err := dial(orders.Trust, orders.URL)
		if err == nil {
			sessions = append(sessions, channel)
			err = channel.Confirm(false)
		}
		if err != nil {
			return Result{}, fmt.Errorf("publishing to %s: %w", load.Exchange, err)
		}
		if orders.Attended {
			go alarms(channel.connection.NotifyBlocked(make(chan amqp.Blocking, 1)), seen)
		}
	}
	start := time.Now()
	publishing, stop := context.WithTimeout(wanted, seconds(load.Seconds))
	defer stop()
	seen.publishing.Store(int64(load.Publishers))
	for number, channel := range sessions[len(orders.Read):] {
		go func() {
			if err := publish(publishing, channel, load, number, start, seen); err != nil {
				seen.fail(err)
				return
			}
			seen.publishing.Add(-1)
		}()
	}
	var result Result
	if err := watch(wanted, orders, start, seen, tell); err != nil {
		result.Failure = err.Error()
	}
	end := start.Add(min(time.Since(start), seconds(load.Seconds)))
	result.Published, result.Arrived = seen.confirmed.total(start, end), seen.arrived.total(start, end)
	result.Refused = seen.refused.Load()
	return result, nil
}

func alarms(blocked <-chan amqp.Blocking, seen *tally) {
	for alarm := range blocked {
		if alarm.Active {
			seen.fail(fmt.Errorf("a resource alarm blocks publishers: %s", alarm.Reason))
		}
	}
}

// watch tells a sample each second until all has arrived, something fails, or the run is no longer wanted.
func watch(wanted context.Context, orders Orders, start time.Time, seen *tally, tell func(Sample)) error {
	samples, looks := time.Tick(time.Second), time.Tick(20*time.Millisecond)
	end, last := start.Add(seconds(orders.Publish.Seconds+orders.Wait)), start
	for {
		select {
		case <-wanted.Done():
			return nil
		case err := <-seen.failed:
			return err
		case <-samples:
			now := time.Now()
			took := now.Sub(last)
			tell(Sample{now.Sub(start).Seconds(), seen.confirmed.recent(took), seen.arrived.recent(took)})
			last = now
		case <-looks:
			err := seen.outstanding(orders.Deliveries)
			if err == nil {
				return nil
			}
			if time.Now().After(end) {
				return fmt.Errorf("%w within %.0f s after the end", err, orders.Wait)
			}
		}
	}
}
