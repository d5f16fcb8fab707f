package dev.concordat.verification.soak;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A row that the request with this id has written. */
record Effect(String id, String name) {

    /** Runs a query that returns ids and names. */
    static List<Effect> query(Deployment deployment, String database, String sql) {
        try (SingleConnectionDataSource source = deployment.connect(database)) {
            return new JdbcTemplate(source).query(sql, (row, number) -> new Effect(row.getString(1), row.getString(2)));
        }
    }
}
