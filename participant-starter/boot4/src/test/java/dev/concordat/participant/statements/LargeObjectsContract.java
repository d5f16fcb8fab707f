package dev.concordat.participant.statements;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.statements.StatementsService.Caller;
import java.io.ByteArrayInputStream;
import java.sql.Blob;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests PostgreSQL's large objects in a conversation, through the JDBC methods that JPA's {@code @Lob} uses. The driver writes an
 * object when the parameter is set, before the statement executes.
 */
abstract class LargeObjectsContract {

    private final StatementsService service;

    LargeObjectsContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
        service.plain("main").execute("select lo_unlink(oid) from pg_largeobject_metadata");
    }

    @Test
    void largeObjectIsVisibleToLaterWorkAndCommits() throws Exception {
        service.global(() -> {
            store("a");
            store("b");
            service.local.executeWithoutResult(status -> assertThat(load()).containsExactly("a", "b"));
            assertThat(committed()).isEmpty();
        });

        assertThat(committed()).containsExactly("a", "b");
    }

    @Test
    void failedCallLeavesNoLargeObject() throws Exception {
        Caller caller = service.new Caller();
        StatementsService.Work failing = () -> {
            store("undone");
            throw new IllegalStateException("planned");
        };

        assertThatThrownBy(() -> caller.call(failing)).hasMessage("planned");
        caller.call(() -> store("kept"));
        assertThatThrownBy(() -> caller.call(failing)).hasMessage("planned");
        caller.commit();

        assertThat(committed()).containsExactly("kept");
    }

    private void store(String text) {
        service.local.executeWithoutResult(status ->
                service.jdbc.update("insert into item (name, parent) values (?, ?)", statement -> {
                    statement.setString(1, text);
                    statement.setBlob(2, new ByteArrayInputStream(text.getBytes(UTF_8)));
                }));
    }

    private List<String> load() {
        return service.jdbc.query("select parent from item order by name", (row, number) -> {
            Blob blob = row.getBlob(1);
            return new String(blob.getBytes(1, (int) blob.length()), UTF_8);
        });
    }

    private List<String> committed() {
        String sql = "select convert_from(lo_get(oid), 'UTF8') from pg_largeobject_metadata order by 1";
        return service.plain("main").query(sql, (row, number) -> row.getString(1));
    }
}
