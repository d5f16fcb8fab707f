package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledPostgresTest {

    @Test
    void selectsTheNewestInstalledServer(@TempDir Path usr) throws IOException {
        install(usr.resolve("lib/postgresql/15"), "postgres", "initdb");
        Path newest = install(usr.resolve("pgsql-16"), "postgres", "initdb");
        install(usr.resolve("lib/postgresql/17"), "psql");

        assertThat(InstalledPostgres.select("installed", false, usr)).contains(newest);
        assertThat(InstalledPostgres.select(null, true, usr)).contains(newest);
        assertThat(InstalledPostgres.select(null, false, usr)).isEmpty();
        assertThat(InstalledPostgres.select("bundled", true, usr)).isEmpty();
    }

    @Test
    void preferenceFallsBackToBundledServerButSettingDoesNot(@TempDir Path usr) throws IOException {
        Path own = install(usr.resolve("own"), "postgres", "initdb");

        assertThat(InstalledPostgres.select(null, true, usr)).isEmpty();
        assertThat(InstalledPostgres.select(own.toString(), false, usr)).contains(own);
        assertThatThrownBy(() -> InstalledPostgres.select("installed", false, usr))
                .hasMessageContaining("test.postgres=installed");
        assertThatThrownBy(() -> InstalledPostgres.select(usr.toString(), false, usr))
                .hasMessageContaining("bin/postgres");
    }

    private static Path install(Path home, String... programs) throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        for (String program : programs) {
            Files.createFile(bin.resolve(program));
        }
        return home;
    }
}
