package dev.concordat.sample;

import java.util.List;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/** Counts this service's prepared transactions for the audit. Thread-safe. */
public class PreparedBranches {

    private final JdbcTemplate jdbc;
    private final Environment environment;

    PreparedBranches(JdbcTemplate jdbc, Environment environment) {
        this.jdbc = jdbc;
        this.environment = environment;
    }

    /** Returns their number, without the branches of the given global transaction. */
    public long countExcept(String transaction) {
        return names().stream().filter(name -> !name.contains(transaction)).count();
    }

    private List<String> names() {
        if (!environment.matchesProfiles("mariadb")) {
            return jdbc.query(
                    "select gid from pg_prepared_xacts where database = current_database()",
                    (row, n) -> row.getString("gid"));
        }
        // The list covers the whole server. An XID ends with the first 21 characters of its participant's name.
        String suffix = ":%.21s".formatted(environment.getRequiredProperty("concordat.participant.name"));
        return jdbc.query("xa recover", (row, n) -> row.getString("data")).stream()
                .filter(xid -> xid.endsWith(suffix))
                .toList();
    }
}
