package dev.concordat.sample.transfer;

import org.springframework.context.annotation.Profile;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Publishes and consumes the "transferred" event. This is plain JMS code: the message is stored in the branch and leaves only after the commit. Thread-safe.
 */
@Component
@Profile("events")
class TransferEvents {

    private static final String QUEUE = "transferred";

    private final JmsTemplate jms;
    private final JsonMapper json;
    private final JdbcTemplate jdbc;

    TransferEvents(JmsTemplate jms, JsonMapper json, JdbcTemplate jdbc) {
        this.jms = jms;
        this.json = json;
        this.jdbc = jdbc;
    }

    void publish(Transfer transfer) {
        jms.convertAndSend(QUEUE, json.writeValueAsString(transfer));
    }

    /** Records the event, where a real consumer might notify the customer. */
    @JmsListener(destination = QUEUE)
    void receive(String event) {
        try {
            jdbc.update(
                    "insert into notification (transaction_id) values (?)",
                    json.readValue(event, Transfer.class).transactionId());
        } catch (DuplicateKeyException repeated) {
            // Delivery is at least once.
        }
    }
}
