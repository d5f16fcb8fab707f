package dev.concordat.verification.services.store;

import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Delete;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;

record MyBatisStore(Statements mapper) implements Store {

    static class Beans {
        @Bean
        SqlSessionFactoryBean sessions(DataSource dataSource, Service service) {
            Configuration configuration = new Configuration();
            configuration.setCacheEnabled(service.has(Setting.CACHES));
            configuration.addMapper(Statements.class);
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(dataSource);
            factory.setConfiguration(configuration);
            return factory;
        }

        @Bean
        Statements mapper(SqlSessionFactory sessions) {
            return new SqlSessionTemplate(sessions).getMapper(Statements.class);
        }
    }

    @CacheNamespace
    interface Statements {
        @Select("select balance from wallet where id = #{customer}")
        int balance(int customer);

        @Update("update wallet set balance = #{balance} where id = #{customer}")
        void setBalance(int customer, int balance);

        @Select("select id from item where customer_id = #{customer}")
        List<String> items(int customer);

        @Insert("insert into item values (#{item}, #{customer})")
        void insert(int customer, String item);

        @Delete("delete from item where id = #{item}")
        void delete(String item);
    }

    @Override
    public int balance(int customer) {
        return mapper.balance(customer);
    }

    @Override
    public void setBalance(int customer, int balance) {
        mapper.setBalance(customer, balance);
    }

    @Override
    public List<String> items(int customer) {
        return mapper.items(customer);
    }

    @Override
    public void insert(int customer, String item) {
        mapper.insert(customer, item);
    }

    @Override
    public void delete(String item) {
        mapper.delete(item);
    }
}
