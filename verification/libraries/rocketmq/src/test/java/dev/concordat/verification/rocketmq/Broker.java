package dev.concordat.verification.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.awaitility.core.ConditionFactory;

/** The process of the name server and broker that the tests share. It ends with their JVM. Not thread-safe. */
@SuppressWarnings("deprecation") // Only this consumer can read to the end of a queue without waiting.
final class Broker {

    static final Broker SHARED = new Broker();

    private final int nameServerPort = Ports.free();
    private final int port = Ports.free();
    private final Path home = Path.of("target", "broker-" + UUID.randomUUID()).toAbsolutePath();
    private final ProcessReaper reaper = ProcessReaper.start(home);
    private final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("reader");
    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private Process process;

    private Broker() {
        try {
            process = launch();
            consumer.setNamesrvAddr(address());
            consumer.start();
            // If its first registration at the name server times out, the broker repeats that only after 30 s.
            eventually()
                    .ignoreExceptionsInstanceOf(MQClientException.class)
                    .until(() -> !consumer.fetchSubscribeMessageQueues("orders").isEmpty());
        } catch (IOException | MQClientException e) {
            throw new IllegalStateException("Could not start RocketMQ", e);
        }
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).pollInSameThread();
    }

    /** Every client needs it, because one without an address requests it from a remote host. */
    String address() {
        return "127.0.0.1:" + nameServerPort;
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void restart() throws IOException {
        process = launch();
    }

    private Process launch() throws IOException {
        Path log = Path.of("target/broker.log");
        Process started = new ProcessBuilder(ColdStart.java(
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Duser.home=" + Files.createDirectories(home),
                        "-Djava.io.tmpdir=" + home,
                        "-Drocketmq.home.dir=" + home,
                        "-Drocketmq.namesrv.addr=" + address(),
                        "-Dtls.server.mode=disabled",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BrokerMain.class.getName(),
                        Integer.toString(nameServerPort),
                        Integer.toString(port)))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        reaper.register(started);
        eventually()
                .failFast("The broker has exited; see " + log, () -> !started.isAlive())
                .until(() -> Files.readString(log).contains(BrokerMain.READY));
        return started;
    }

    /** Returns the topic's messages since the last call, once they meet the condition. Each queue's are in order. */
    List<MessageExt> receive(String topic, Predicate<List<MessageExt>> complete) {
        List<MessageExt> received = new ArrayList<>();
        return eventually()
                .until(
                        () -> {
                            for (int queue = 0; queue < BrokerMain.QUEUES; queue++) {
                                drain(new MessageQueue(topic, BrokerMain.NAME, queue), received);
                            }
                            return received;
                        },
                        complete);
    }

    private void drain(MessageQueue queue, List<MessageExt> received) throws Exception {
        while (true) {
            PullResult result = consumer.pull(queue, "*", offsets.getOrDefault(queue, 0L), 32);
            if (result.getPullStatus() != PullStatus.FOUND) {
                return;
            }
            received.addAll(result.getMsgFoundList());
            offsets.put(queue, result.getNextBeginOffset());
        }
    }

    static List<String> bodies(List<MessageExt> messages) {
        return messages.stream()
                .map(message -> new String(message.getBody(), UTF_8))
                .toList();
    }
}
