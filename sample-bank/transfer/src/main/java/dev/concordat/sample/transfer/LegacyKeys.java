package dev.concordat.sample.transfer;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Reads the table {@code idempotency_key}, in which earlier versions stored their keys. */
@Component
class LegacyKeys {

    private final JdbcClient jdbc;
    private final TransferResponses responses;
    private final String query;

    LegacyKeys(JdbcClient jdbc, TransferResponses responses, Environment environment) {
        this.jdbc = jdbc;
        this.responses = responses;
        // The lock waits for a response that is prepared.
        this.query = "select request, status, body, leased_until > "
                + (environment.matchesProfiles("mariadb")
                        ? "utc_timestamp(6) as leased from idempotency_key where `key` = ? lock in share mode"
                        : "now() as leased from idempotency_key where key = ? for share");
    }

    private record Row(String request, int status, @Nullable String body, boolean leased) {}

    /** Returns empty if the key is unknown, or its attempt ended without a response. */
    Optional<TransferResponse> find(String key, TransferRequest request) {
        try {
            return jdbc.sql(query)
                    .param(key)
                    .query((row, number) ->
                            new Row(row.getString(1), row.getInt(2), row.getString(3), row.getBoolean(4)))
                    .optional()
                    .map(row -> response(row, request));
        } catch (PessimisticLockingFailureException e) {
            return Optional.of(responses.refused(Problems.requestInProgress()));
        }
    }

    private @Nullable TransferResponse response(Row row, TransferRequest request) {
        if (!row.request().equals(request.canonical())) {
            return responses.refused(Problems.keyReused());
        }
        if (row.body() != null) {
            return new TransferResponse(row.status(), row.body());
        }
        return row.leased() ? responses.refused(Problems.requestInProgress()) : null;
    }
}
