package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LargeObjectsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select lo_create(4711)                      | true
            select lo_creat(-1)                         | true
            SELECT pg_catalog.LO_UNLINK (data) FROM doc | true
            select "lo_put"(?, 0, ?)                    | true
            select lo_from_bytea(0, ?)                  | true
            select lowrite(lo_open(?, 131072), ?)       | true
            select lo_get(data) from doc                | false
            select halo_create(1), lo_import from t     | false
            """)
    void recognizesOnlyCallsThatWrite(String sql, boolean writes) {
        assertThat(PostgresTraits.parse(sql, false).has(PostgresTraits.Effect.WRITES_LARGE_OBJECT))
                .isEqualTo(writes);
    }
}
