package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// mark tells this program's messages from heartbeats and whatever else comes the same way.
const mark = "warren.bench"

// Trust is how a broker's certificate is verified.
type Trust struct {
	CA         string `json:"ca"`          // certificate, PEM
	ServerName string `json:"server_name"` // none: the URL's host
}

// session is a channel on a connection of its own.
type session struct {
	*amqp.Channel
	connection *amqp.Connection
}

// Close ends both, as a client should. A broker with an alarm does not answer.
func (s session) Close() error { return s.connection.CloseDeadline(time.Now().Add(3 * time.Second)) }

func dial(trust Trust, url string) (*session, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM([]byte(trust.CA)) {
		return nil, errors.New("the CA has no certificate")
	}
	connection, err := amqp.DialConfig(url, amqp.Config{
		TLSClientConfig: &tls.Config{RootCAs: pool, ServerName: trust.ServerName, MinVersion: tls.VersionTLS12},
	})
	if err != nil {
		return nil, err
	}
	channel, err := connection.Channel()
	if err != nil {
		return nil, errors.Join(err, connection.Close())
	}
	return &session{channel, connection}, nil
}

func purge(trust Trust, queue Read) error {
	channel, err := dial(trust, queue.URL)
	if err != nil {
		return err
	}
	defer channel.Close()
	_, err = channel.QueuePurge(queue.Queue, false)
	return err
}
