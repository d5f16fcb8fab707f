package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.protocol.TransactionId;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "concordat.enabled=false")
class DisabledStarterIT {

    @Autowired
    private GlobalTransactionTemplate template;

    @Test
    void templateRunsTheCallbackWithLocalTransactions(@Autowired Shop.Orders orders) {
        TransactionId id = template.execute(transaction -> {
            orders.place("book", () -> {});
            return Objects.requireNonNull(transaction).id();
        });

        assertThat(id).isNotNull();
        assertThat(orders.has("book")).isTrue();
    }

    @Test
    void rollbackOnlyFailsBecauseNothingCanBeUndone() {
        assertThatThrownBy(() -> template.execute(transaction -> {
                    Objects.requireNonNull(transaction).setRollbackOnly("no stock");
                    return "";
                }))
                .hasMessageContaining("concordat.enabled=false");
    }
}
