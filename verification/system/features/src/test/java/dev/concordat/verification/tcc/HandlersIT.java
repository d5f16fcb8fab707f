package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.SharedServers;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the handler cases on PostgreSQL, with asynchronous commits. */
@Tag("slow")
class HandlersIT extends HandlerCases {

    HandlersIT() {
        super(
                SharedServers.shared().createDatabase("tcc_handlers"),
                "tcc-handlers",
                Map.of("spring.datasource.hikari.connection-init-sql", "set synchronous_commit = off"));
    }

    @Test
    void everyChangeOfARecordsStateCommitsSynchronously() {
        admin.execute("""
                create table commits (transaction_id text, entry text);
                create function log_commit() returns trigger language plpgsql as $$ begin
                    insert into commits values (new.transaction_id, new.name || ' ' || new.state || ' ' || current_setting('synchronous_commit'));
                    return null;
                end $$;
                create constraint trigger log_commit after insert or update of state on concordat_tcc
                    initially deferred for each row execute function log_commit()
                """);

        TransactionId id = committing(() -> {
            stock.take("durable");
            stock.order("durable");
        });

        awaitRecord(id, "name = 'take' and state = 'confirmed'");
        awaitRecord(id, "name = 'order' and state = 'confirmed'");
        assertThat(admin.queryForList("select entry from commits where transaction_id = ?", String.class, id.value()))
                .containsOnly(
                        "take tried on",
                        "take confirmed on",
                        "order trying on",
                        "order tried on",
                        "order confirmed on");
    }
}
