package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionOptions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class LockedEntitiesIT extends ShopFixture {

    private static final String WARNING = "entities that were read before the lock";

    @Test
    void warnsOnlyIfOpenInViewHasReadBeforeTheLock(@Autowired EntityManagerFactory factory, CapturedOutput output) {
        jdbc.update("insert into article (id, price) values (?, 1)", committed);
        GlobalTransactionOptions locked = GlobalTransactionOptions.DEFAULTS.withLocks(committed);
        try (EntityManager request = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(request));

            global.execute(locked, outer -> {
                local.execute(status -> request.find(Article.class, committed));
                return global.execute(locked, inner -> true);
            });
            assertThat(output).doesNotContain(WARNING);

            global.execute(locked, transaction -> true);
            assertThat(output).contains(WARNING);
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }
}
