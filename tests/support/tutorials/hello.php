<?php
// Declares a queue, sends a message and prints what it receives: `hello.php URI CA_FILE QUEUE`.

require_once 'PhpAmqpLib/autoload.php';

use PhpAmqpLib\Connection\AMQPSSLConnection;
use PhpAmqpLib\Message\AMQPMessage;

[, $uri, $ca, $queue] = $argv;
$parts = array_map('rawurldecode', parse_url($uri));
$connection = new AMQPSSLConnection(
    $parts['host'], $parts['port'], $parts['user'], $parts['pass'], substr($parts['path'], 1),
    ['cafile' => $ca], ['connection_timeout' => 60]
);
$channel = $connection->channel();
$channel->queue_declare($queue, durable: true, auto_delete: false);
$channel->basic_publish(new AMQPMessage('Hello World!'), '', $queue);
$channel->basic_consume($queue, no_ack: true, callback: fn ($message) => print($message->body));
$channel->wait();
$connection->close();
