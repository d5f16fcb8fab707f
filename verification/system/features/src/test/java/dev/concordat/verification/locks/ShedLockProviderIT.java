package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.site.SharedServers;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** Runs ShedLock's own test suite for providers. It sleeps and has short time limits, so it is not part of CI. */
@Tag("campaign")
@ExtendWith(Ledgers.Shared.class)
class ShedLockProviderIT extends AbstractExtensibleLockProviderIntegrationTest {

    private final Ledgers ledgers;
    private final RestClient coordinator =
            RestClient.create(SharedServers.shared().coordinator());

    ShedLockProviderIT(Ledgers ledgers) {
        this.ledgers = ledgers;
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return ledgers.bean(0, ExtensibleLockProvider.class);
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(token(name)).isEmpty();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(token(name)).isPresent();
    }

    @AfterEach
    void release() {
        token(LOCK_NAME1)
                .ifPresent(token -> coordinator
                        .delete()
                        .uri("/v1/locks/{name}?token={token}", LOCK_NAME1, token)
                        .retrieve()
                        .toBodilessEntity());
    }

    private Optional<Object> token(String name) {
        try {
            return Optional.ofNullable(coordinator
                            .get()
                            .uri("/v1/locks/{name}", name)
                            .retrieve()
                            .body(Map.class))
                    .map(lock -> lock.get("token"));
        } catch (HttpClientErrorException.NotFound free) {
            return Optional.empty();
        }
    }
}
