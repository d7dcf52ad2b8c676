package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestPercentilesOfTheRunAndOfASecond(t *testing.T) {
	times, start := newMeter(), time.Now()
	for number := 1000; number > 0; number-- {
		times.add(time.Duration(number) * time.Microsecond)
	}
	wanted := Summary{Count: 1000, Rate: 0.25, P50: 0.5, P95: 0.95, P99: 0.99, P999: 0.999, Max: 1}
	if found := times.recent(4000 * time.Second); found != wanted {
		t.Fatalf("%+v, not %+v", found, wanted)
	}
	if none := times.recent(time.Second); none != (Summary{}) {
		t.Fatalf("%+v", none)
	}
	if found := times.total(start, start.Add(4000*time.Second)); found != wanted {
		t.Fatalf("%+v, not %+v", found, wanted)
	}
}

func TestConfirmsAreMatchedInOrderAndRefusalsCounted(t *testing.T) {
	confirms, due, window := make(chan amqp.Confirmation, 3), make(chan time.Time, 3), make(chan bool, 3)
	for number, ack := range []bool{true, false, true} {
		confirms <- amqp.Confirmation{DeliveryTag: uint64(number + 1), Ack: ack}
		due <- time.Now().Add(-time.Duration(number+1) * time.Hour)
		window <- true
	}
	close(due)
	seen := newTally()
	err := receive(confirms, due, window, seen)
	found := seen.confirmed.recent(time.Second)
	if err != nil || seen.refused.Load() != 1 || found.Count != 2 || len(window) != 0 {
		t.Fatalf("%+v %v", found, err)
	}
	if hours := seconds(found.Max / 1000).Round(time.Hour); hours != 3*time.Hour {
		t.Fatalf("the third message's confirm was taken for one of %s ago", hours)
	}
}

func TestALostConnectionIsNoSuccess(t *testing.T) {
	confirms, due := make(chan amqp.Confirmation), make(chan time.Time, 1)
	due <- time.Now()
	close(due)
	close(confirms)
	if err := receive(confirms, due, nil, newTally()); !errors.Is(err, errEnded) {
		t.Fatalf("%v", err)
	}
}

func TestOnlyMessagesOfThisRunHaveAnAge(t *testing.T) {
	now := time.Now()
	began := now.Add(-time.Minute)
	delivery := func(kind string, sent time.Time) amqp.Delivery {
		return amqp.Delivery{Type: kind, Body: binary.BigEndian.AppendUint64(nil, uint64(sent.UnixNano()))}
	}
	found, own := age(delivery(mark, now.Add(-time.Second)), began, now)
	if !own || found.Round(time.Millisecond) != time.Second {
		t.Fatalf("%s %t", found, own)
	}
	for name, other := range map[string]amqp.Delivery{
		"a heartbeat":           delivery("warren.heartbeat", now),
		"of a run before":       delivery(mark, began.Add(-time.Second)),
		"without a time in it":  {Type: mark, Body: []byte("x")},
		"without a mark or any": {},
	} {
		if _, own := age(other, began, now); own {
			t.Errorf("%s is taken for one of this run", name)
		}
	}
}

func TestARunIsCompleteWithAllDeliveries(t *testing.T) {
	seen := newTally()
	seen.confirmed.add(time.Second)
	seen.arrived.add(time.Second)
	if err := watch(t.Context(), Orders{Deliveries: 1}, time.Now(), seen, func(Sample) {}); err != nil {
		t.Fatal(err)
	}
	err := watch(t.Context(), Orders{Deliveries: 3}, time.Now(), seen, func(Sample) {})
	if err == nil || !strings.Contains(err.Error(), "1 of 3 deliveries arrived") {
		t.Fatalf("%v", err)
	}
}

func TestOrdersThatAreNotKnownAreRefused(t *testing.T) {
	for _, orders := range []string{"", "{", `{"sizes": 1}`, `{"publish": {"window": 0, "size": 1024}}`} {
		if err := work(strings.NewReader(orders), &bytes.Buffer{}); err == nil {
			t.Errorf("%q was taken", orders)
		}
	}
}
