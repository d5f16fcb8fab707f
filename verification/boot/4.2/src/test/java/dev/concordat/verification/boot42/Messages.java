package dev.concordat.verification.boot42;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Queues the messages of a stream, followed by its status code. */
class Messages implements StreamObserver<String> {

    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    String take() {
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(() -> !received.isEmpty());
        return received.remove();
    }

    @Override
    public void onNext(String message) {
        received.add(message);
    }

    @Override
    public void onError(Throwable failure) {
        received.add(Status.fromThrowable(failure).getCode().name());
    }

    @Override
    public void onCompleted() {
        received.add("OK");
    }
}
