package dev.concordat.participant.testapp;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Records notes after their commit. */
@Component
public class CommitListener {

    private final List<String> received = new CopyOnWriteArrayList<>();
    private final Map<String, String> requests = new ConcurrentHashMap<>();
    private volatile CountDownLatch opened = new CountDownLatch(0);

    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
    public void on(Notes.NoteWritten event) {
        try {
            opened.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes) {
            HttpServletRequest request = attributes.getRequest();
            requests.put(event.text(), request.getHeader("Host") + request.getRequestURI());
        }
        received.add(event.text());
    }

    /** Returns the host and path of the request that the listener saw for each note. */
    public Map<String, String> requests() {
        return requests;
    }

    /** Blocks the listener from now on until the latch opens. */
    public void waitFor(CountDownLatch latch) {
        opened = latch;
    }

    public List<String> received() {
        return received;
    }
}
