package dev.concordat.participant.statements;

import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Delete;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** The shops whose SQL the application writes. */
final class SqlShops {

    private SqlShops() {}

    private static void requireOneRow(int count) {
        if (count != 1) {
            throw new OptimisticLockingFailureException("The version has changed");
        }
    }

    record WithJdbcTemplate(JdbcTemplate jdbc, TransactionTemplate local) implements Shop {

        @Override
        public Sale read() {
            return read("");
        }

        @Override
        public Sale readWithLock() {
            return read(" for update");
        }

        private Sale read(String lock) {
            return new Sale(
                    Objects.requireNonNull(
                            jdbc.queryForObject("select available from article where id = ?" + lock, Integer.class, 1)),
                    available -> jdbc.update("update article set available = ? where id = ?", available, 1),
                    () -> jdbc.update("delete from article where id = ?", 1));
        }

        @Override
        public Sale readWithVersion() {
            Map<String, @Nullable Object> row = jdbc.queryForMap("select * from article where id = 1");
            String update = "update article set available = ?, version = version + 1 where id = 1 and version = ?";
            return new Sale(
                    (Integer) Objects.requireNonNull(row.get("available")),
                    available -> requireOneRow(jdbc.update(update, available, row.get("version"))),
                    () -> {});
        }

        @Override
        public void sellInOneStatement() {
            jdbc.update("update article set available = available - ? where id = ?", 1, 1);
        }
    }

    /** A row as MyBatis maps it. */
    public static class Article {
        int id;
        int available;
        int version;
    }

    interface Mapper {
        @Select("select id, available, version from article where id = #{id}")
        Article find(int id);

        @Select("select id, available, version from article where id = #{id} for update")
        Article lock(int id);

        @Update("update article set available = #{available} where id = #{id}")
        void save(Article article);

        @Update(
                "update article set available = #{available}, version = #{version} + 1 where id = #{id} and version = #{version}")
        int saveWithVersion(Article article);

        @Update("update article set available = available - 1 where id = #{id}")
        void sell(int id);

        @Delete("delete from article where id = #{id}")
        void delete(int id);
    }

    @CacheNamespace(readWrite = false)
    interface CachedMapper {
        @Select("select available from article where id = 1")
        int available();
    }

    record WithMyBatis(Mapper mapper, TransactionTemplate local) implements Shop {

        static WithMyBatis of(DataSource source, TransactionTemplate local) {
            return new WithMyBatis(session(source, Mapper.class).getMapper(Mapper.class), local);
        }

        static SqlSessionTemplate session(DataSource source, Class<?> mapper) {
            Configuration configuration =
                    new Configuration(new Environment("shop", new SpringManagedTransactionFactory(), source));
            configuration.addMapper(mapper);
            return new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(configuration));
        }

        @Override
        public Sale read() {
            return sale(mapper.find(1), mapper::save);
        }

        @Override
        public Sale readWithLock() {
            return sale(mapper.lock(1), mapper::save);
        }

        @Override
        public Sale readWithVersion() {
            return sale(mapper.find(1), article -> requireOneRow(mapper.saveWithVersion(article)));
        }

        private Sale sale(Article article, Consumer<Article> save) {
            IntConsumer write = available -> {
                article.available = available;
                save.accept(article);
            };
            return new Sale(article.available, write, () -> mapper.delete(article.id));
        }

        @Override
        public void sellInOneStatement() {
            mapper.sell(1);
        }
    }

    record WithJooq(DSLContext sql, TransactionTemplate local) implements Shop {

        private static final org.jooq.Table<?> ARTICLE = DSL.table(DSL.name("article"));
        private static final Field<Integer> ID = DSL.field(DSL.name("article", "id"), Integer.class);
        private static final Field<Integer> AVAILABLE = DSL.field(DSL.name("article", "available"), Integer.class);
        private static final Field<Integer> VERSION = DSL.field(DSL.name("article", "version"), Integer.class);

        static WithJooq of(DataSource source, TransactionTemplate local, boolean postgres) {
            return new WithJooq(
                    DSL.using(
                            new TransactionAwareDataSourceProxy(source),
                            postgres ? SQLDialect.POSTGRES : SQLDialect.MYSQL),
                    local);
        }

        @Override
        public Sale read() {
            return sale(sql.select(ID, AVAILABLE).from(ARTICLE).where(ID.eq(1)).fetchSingle(AVAILABLE));
        }

        @Override
        public Sale readWithLock() {
            return sale(sql.select(ID, AVAILABLE)
                    .from(ARTICLE)
                    .where(ID.eq(1))
                    .forUpdate()
                    .fetchSingle(AVAILABLE));
        }

        private Sale sale(@Nullable Integer read) {
            return new Sale(
                    Objects.requireNonNull(read),
                    available -> sql.update(ARTICLE)
                            .set(AVAILABLE, available)
                            .where(ID.eq(1))
                            .execute(),
                    () -> sql.deleteFrom(ARTICLE).where(ID.eq(1)).execute());
        }

        @Override
        public Sale readWithVersion() {
            var row =
                    sql.select(AVAILABLE, VERSION).from(ARTICLE).where(ID.eq(1)).fetchSingle();
            IntConsumer write = available -> requireOneRow(sql.update(ARTICLE)
                    .set(AVAILABLE, available)
                    .set(VERSION, row.value2() + 1)
                    .where(ID.eq(1).and(VERSION.eq(row.value2())))
                    .execute());
            return new Sale(row.value1(), write, () -> {});
        }

        @Override
        public void sellInOneStatement() {
            sql.update(ARTICLE)
                    .set(AVAILABLE, AVAILABLE.minus(1))
                    .where(ID.eq(1))
                    .execute();
        }
    }
}
