package dev.concordat.participant.internal.detection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.jdbc.spi.SqlExceptionHelper;
import org.hibernate.resource.transaction.backend.jdbc.internal.JdbcIsolationDelegate;
import org.junit.jupiter.api.Test;

/**
 * Tests the detection of Hibernate's isolated work. Hibernate generates ids from tables and sequences in separate local
 * transactions, without any notification.
 */
class HibernateIsolatedWorkTest {

    @Test
    void hibernatesIsolatedWorkIsRecognizedByItsCaller() {
        JdbcIsolationDelegate apart =
                new JdbcIsolationDelegate(mock(JdbcConnectionAccess.class), mock(SqlExceptionHelper.class));

        assertThat(apart.delegateCallable(Callers::isHibernateIsolatedWork, false))
                .isTrue();

        assertThat(Callers.isHibernateIsolatedWork()).isFalse();
    }
}
