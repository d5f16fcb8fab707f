package dev.concordat.participant.internal.jdbc.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

class TokenTableTest {

    private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();

    @AfterEach
    void close() {
        database.shutdown();
    }

    @Test
    void createsNoTableIfThatIsSwitchedOff() {
        assertThatThrownBy(() -> start(false))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("concordat_lock_token", "initialize-schema");
        assertThat(tables()).isEmpty();
    }

    @Test
    void existingTableIsAccepted() {
        start(true);
        start(false);

        assertThat(tables()).hasSize(1);
    }

    private void start(boolean mayCreate) {
        var unused = new JdbcFencingTokens(database, mayCreate);
    }

    private List<?> tables() {
        return new JdbcTemplate(database).queryForList("show tables");
    }
}
