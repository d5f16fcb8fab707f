package dev.concordat.verification.width.app;

import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

/** Reads and writes {@link Counter}s through JDBC, JPA and MyBatis. Each read checks its result. */
class Store {

    private static final String SELECT = "select id from counter where id = ";
    private static final String UPDATE = "update counter set n = n + 1 where id = ";

    private final JdbcTemplate jdbc;
    private final EntityManager entities;
    private final Mapper mapper;

    interface Mapper {
        @Select(SELECT + "#{id}")
        int read(int id);

        @Update(UPDATE + "#{id}")
        void write(int id);
    }

    Store(JdbcTemplate jdbc, EntityManager entities, SqlSessionFactory sessions) {
        this.jdbc = jdbc;
        this.entities = entities;
        this.mapper = new SqlSessionTemplate(sessions).getMapper(Mapper.class);
    }

    @Bean
    static SqlSessionFactory sessions(DataSource dataSource) throws Exception {
        Configuration configuration = new Configuration();
        configuration.addMapper(Mapper.class);
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(dataSource);
        factory.setConfiguration(configuration);
        return factory.getObject();
    }

    @Transactional
    public void inTransaction(Runnable work) {
        work.run();
    }

    public void read(int id) {
        check(jdbc.queryForObject(SELECT + "?", Integer.class, id), id);
    }

    public void write(int id) {
        jdbc.update(UPDATE + "?", id);
    }

    public void undo(int id) {
        jdbc.update("update counter set n = n - 1 where id = ?", id);
    }

    public void writeBatch(int rows) {
        List<Object[]> ids =
                IntStream.range(0, rows).mapToObj(id -> new Object[] {id}).toList();
        jdbc.batchUpdate(UPDATE + "?", ids);
    }

    /** Runs a statement whose text is new, so that no cache has it. Only its last literal matches a row. */
    public void readAmong(int literals) {
        String absent = ThreadLocalRandom.current()
                .ints(literals - 1, -999_999, -100_000)
                .mapToObj(id -> id + ", ")
                .collect(Collectors.joining());
        check(jdbc.queryForObject("select id from counter where id in (" + absent + "1)", Integer.class), 1);
    }

    public void readEntity(int id) {
        check(
                entities.createQuery("from Counter where id = :id", Counter.class)
                        .setParameter("id", id)
                        .getSingleResult()
                        .id,
                id);
    }

    public void writeEntity(int id) {
        entities.find(Counter.class, id).n++;
    }

    public void readMapped(int id) {
        check(mapper.read(id), id);
    }

    public void writeMapped(int id) {
        mapper.write(id);
    }

    private static void check(Integer found, int id) {
        Assert.state(found != null && found == id, "The query returned another row");
    }
}
