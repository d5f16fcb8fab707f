package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.tpcc.Keys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.PropertyPlaceholderHelper;

/** Creates and fills the tables of a service. There are no orders or payments at first; neither transaction reads any. */
final class Schema {

    private Schema() {}

    static void create(JdbcTemplate jdbc, String service, int warehouses) throws IOException {
        jdbc.execute("create table numbers (n int primary key)");
        jdbc.execute(IntStream.range(0, Math.max(Keys.ITEMS, Load.ACCOUNTS))
                .mapToObj(number -> "(" + number + ")")
                .collect(Collectors.joining(",", "insert into numbers values ", "")));
        jdbc.execute("create table account (id int primary key, balance bigint not null)");
        jdbc.update("insert into account select n, 0 from numbers where n < ?", Load.ACCOUNTS);
        Map<String, Integer> sizes = Map.of(
                "warehouses",
                warehouses,
                "districts",
                Keys.DISTRICTS,
                "customers",
                Keys.CUSTOMERS,
                "lastNames",
                Keys.LAST_NAMES,
                "items",
                Keys.ITEMS);
        String script = new PropertyPlaceholderHelper("${", "}")
                .replacePlaceholders(
                        new ClassPathResource("schema/" + service + ".sql").getContentAsString(StandardCharsets.UTF_8),
                        name -> String.valueOf(sizes.get(name)));
        Stream.of(script.strip().split(";")).forEach(jdbc::execute);
    }
}
