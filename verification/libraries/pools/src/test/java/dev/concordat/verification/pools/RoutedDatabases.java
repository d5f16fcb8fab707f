package dev.concordat.verification.pools;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Creates and inspects the databases of a {@link RoutedShop}. */
final class RoutedDatabases {

    private RoutedDatabases() {}

    /** Returns two databases on each of two servers, by key. Those of a server have the same login and tables. */
    static Map<String, Database> onTwoServers() {
        Database first = create(Server.MARIADB);
        Database second = create(Server.MARIADB);
        MySqlServer.shared().execute("grant all on " + second.name() + ".* to " + first.user());

        Map<String, Database> sources = new LinkedHashMap<>();
        sources.put("master", create(Server.POSTGRESQL));
        sources.put("druidstock", create(Server.POSTGRESQL));
        sources.put("account", first);
        sources.put("druidpoints", new Database(second.name(), second.url(), first.user(), first.password()));
        return sources;
    }

    static Database create(Server server) {
        Database database = server.createDatabase();
        RunningService.execute(database, "create table note (text varchar(100))");
        return database;
    }

    static int count(Database database, String note) {
        return jdbc(database)
                .queryForList("select * from note where text = ?", note)
                .size();
    }

    /** Returns the prepared transactions of the database, or on MariaDB those of its server. */
    static List<?> prepared(Database database) {
        return jdbc(database)
                .queryForList(
                        database.url().startsWith("jdbc:postgresql")
                                ? "select gid from pg_prepared_xacts where database = current_database()"
                                : "xa recover");
    }

    static JdbcTemplate jdbc(Database database) {
        return new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }
}
