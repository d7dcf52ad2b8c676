package main

import (
	"sync"
	"time"

	hdr "github.com/HdrHistogram/hdrhistogram-go"
)

// longest time that a histogram holds, in microseconds.
const longest = int64(48 * time.Hour / time.Microsecond)

// Summary of times, in milliseconds to three digits, and of how often they came.
type Summary struct {
	Count int64   `json:"count"`
	Rate  float64 `json:"rate"`
	P50   float64 `json:"p50_ms"`
	P95   float64 `json:"p95_ms"`
	P99   float64 `json:"p99_ms"`
	P999  float64 `json:"p999_ms"`
	Max   float64 `json:"max_ms"`
}

// meter collects times in memory that does not grow with their number.
type meter struct {
	lock       sync.Mutex
	all, fresh *hdr.Histogram
	last       time.Time
}

func newMeter() *meter {
	return &meter{all: hdr.New(1, longest, 3), fresh: hdr.New(1, longest, 3)}
}

func (m *meter) add(took time.Duration) {
	// Only a value out of range fails, as after a step of the clock.
	value := min(max(took.Microseconds(), 0), longest)
	m.lock.Lock()
	defer m.lock.Unlock()
	_, _ = m.all.RecordValue(value), m.fresh.RecordValue(value)
	m.last = time.Now()
}

func (m *meter) count() int64 {
	m.lock.Lock()
	defer m.lock.Unlock()
	return m.all.TotalCount()
}

// recent is about the times since the last call, which was so long ago.
func (m *meter) recent(took time.Duration) Summary {
	m.lock.Lock()
	defer m.lock.Unlock()
	defer m.fresh.Reset()
	return summary(m.fresh, took)
}

// total is about all times. The rate is that until the last came, or until `end` if that is later.
func (m *meter) total(start, end time.Time) Summary {
	m.lock.Lock()
	defer m.lock.Unlock()
	return summary(m.all, max(m.last.Sub(start), end.Sub(start)))
}

func summary(times *hdr.Histogram, took time.Duration) Summary {
	count := times.TotalCount()
	if count == 0 || took <= 0 {
		return Summary{Count: count}
	}
	at := func(percent float64) float64 { return float64(times.ValueAtPercentile(percent)) / 1000 }
	return Summary{count, float64(count) / took.Seconds(), at(50), at(95), at(99), at(99.9), at(100)}
}
