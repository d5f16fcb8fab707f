package dev.concordat.participant.internal.jdbc.dialect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BorrowedConnectionTest {

    private final Connection connection = mock();
    private final BorrowedConnection borrowed = new BorrowedConnection(connection);

    @BeforeEach
    void failOnClose() throws SQLException {
        doThrow(new SQLException("the reset has failed", "08003"))
                .when(connection)
                .close();
    }

    /** A wrapper that resets its tenant on close finds the session ended. */
    @Test
    void discardedConnectionClosesWithoutAnException() throws SQLException {
        borrowed.markUnrestorable();

        borrowed.close();

        verify(connection).close();
    }

    @Test
    void restoredConnectionReportsAFailedClose() {
        assertThatThrownBy(borrowed::close).hasMessage("the reset has failed");
    }
}
