package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.site.SharedServers;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the TCC cases on PostgreSQL. */
class TccIT extends TccCases {

    TccIT() {
        super(SharedServers.shared().createDatabase("tcc"), "seats", Map.of());
    }

    @Test
    void tryStaysOutOfTheHeldTransactionOfAConversation() {
        GlobalTransactionOptions conversation = GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_REQUEST);

        service.getBean(GlobalTransactionTemplate.class).execute(conversation, transaction -> {
            seats.write(item);
            seats.reserveSeat(item, 2);
            awaitEffects("try 2");
            return assertThat(seats.count(item)).isEqualTo(2);
        });

        awaitEffects("confirm 2", "try 2", "write");
    }
}
