package dev.concordat.verification.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** Publishes events, and records them and their listeners' calls in a file, which works while a database is down. */
public class OrderEvents {

    static final String PUBLISHED = "published";
    static final String COMMITTED = "committed";
    static final String ROLLED_BACK = "rolled-back";

    private final ApplicationEventPublisher publisher;
    private final Path file;

    record Placed(String order) {}

    OrderEvents(ApplicationEventPublisher publisher, @Value("${soak.events}") String file) {
        this.publisher = publisher;
        this.file = Path.of(file);
    }

    /** Returns what an instance has recorded, by order. */
    static Map<String, List<String>> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.groupingBy(
                        words -> words[0], Collectors.mapping(words -> words[1], Collectors.toList())));
    }

    void publish(String order) {
        publisher.publishEvent(new Placed(order));
        append(order, PUBLISHED);
    }

    @TransactionalEventListener
    void afterCommit(Placed event) {
        append(event.order(), COMMITTED);
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    void afterRollback(Placed event) {
        append(event.order(), ROLLED_BACK);
    }

    private void append(String order, String step) {
        try {
            Files.writeString(file, order + " " + step + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
