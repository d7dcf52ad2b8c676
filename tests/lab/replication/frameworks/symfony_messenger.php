<?php
// Symfony Messenger. Each job is delayed, fails once and is retried. Both times it waits in a queue with
// x-expires and no consumer, which only the next declaration keeps alive.
require 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';
require 'Symfony/Component/EventDispatcher/autoload.php';
require 'Symfony/Contracts/Service/autoload.php';

use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\AmqpTransport;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\Connection;

class Job
{
    public function __construct(public string $identity) {}
}

class Services implements Psr\Container\ContainerInterface
{
    use Symfony\Contracts\Service\ServiceLocatorTrait;
}

function record(string $event, string $identity): void
{
    file_put_contents(getenv('LEDGER'), "$event $identity\n", FILE_APPEND);
}

function work(Job $job): void
{
    if (!in_array("failed $job->identity\n", file(getenv('LEDGER')))) {
        record('failed', $job->identity);
        throw new RuntimeException('the first attempt fails');
    }
    record('processed', $job->identity);
}

$dsn = sprintf('amqps://app:%s@%s/shop/messages', rawurlencode(getenv('PASSWORD')), getenv('HOST'));
$transport = new AmqpTransport(Connection::fromDsn($dsn, [
    'cacert' => getenv('CA'),
    'confirm_timeout' => 60,
    // For the lab only, whose hosts are IP addresses: librabbitmq 0.11 finds only names in a certificate.
    'verify' => !filter_var(getenv('HOST'), FILTER_VALIDATE_IP),
]));
$senders = new Services(['async' => fn () => $transport]);
$bus = new Messenger\MessageBus([
    new Messenger\Middleware\SendMessageMiddleware(
        new Messenger\Transport\Sender\SendersLocator([Job::class => ['async']], $senders)
    ),
    new Messenger\Middleware\HandleMessageMiddleware(new Messenger\Handler\HandlersLocator([Job::class => ['work']])),
]);

foreach (array_slice($argv, 1) as $identity) {
    // The steady jobs go on for longer than their queue's x-expires, 13 s. The others wait through a promotion.
    $isSteady = str_starts_with($identity, 'steady');
    $bus->dispatch(new Job($identity), [new Messenger\Stamp\DelayStamp($isSteady ? 3000 : 45000)]);
    record('confirmed', $identity);
    usleep($isSteady ? 1_200_000 : 0);
}
if ($argc === 1) {
    $strategies = new Services(['async' => fn () => new Messenger\Retry\MultiplierRetryStrategy()]);
    $events = new EventDispatcher();
    $events->addSubscriber(new Messenger\EventListener\SendFailedMessageForRetryListener($senders, $strategies));
    (new Messenger\Worker(['async' => $transport], $bus, $events))->run();
}
