package dev.concordat.verification.services.store;

import com.baomidou.mybatisplus.annotation.TableName;
import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import com.baomidou.mybatisplus.core.mapper.BaseMapper;
import com.baomidou.mybatisplus.core.toolkit.GlobalConfigUtils;
import com.baomidou.mybatisplus.extension.plugins.MybatisPlusInterceptor;
import com.baomidou.mybatisplus.spring.MybatisSqlSessionFactoryBean;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;

final class MyBatisPlusStore implements Store {

    private final Wallets wallets;
    private final Items items;

    MyBatisPlusStore(SqlSessionFactory sessions) {
        sessions.getConfiguration().addMapper(Wallets.class);
        sessions.getConfiguration().addMapper(Items.class);
        wallets = new SqlSessionTemplate(sessions).getMapper(Wallets.class);
        items = new SqlSessionTemplate(sessions).getMapper(Items.class);
    }

    static class Beans {
        @Bean
        MybatisSqlSessionFactoryBean sessions(DataSource dataSource, Service service) {
            MybatisConfiguration configuration = new MybatisConfiguration();
            configuration.setCacheEnabled(service.has(Setting.CACHES));
            MybatisSqlSessionFactoryBean factory = new MybatisSqlSessionFactoryBean();
            factory.setDataSource(dataSource);
            factory.setConfiguration(configuration);
            factory.setPlugins(new MybatisPlusInterceptor());
            factory.setGlobalConfig(GlobalConfigUtils.defaults()
                    .setBanner(false)
                    .setIdentifierGenerator(new DefaultIdentifierGenerator(1, 1)));
            return factory;
        }
    }

    @TableName("wallet")
    static class WalletRow implements Serializable {
        Integer id;
        Integer balance;
    }

    @TableName("item")
    static class ItemRow implements Serializable {
        String id;
        Integer customerId;
    }

    @CacheNamespace
    interface Wallets extends BaseMapper<WalletRow> {}

    @CacheNamespace
    interface Items extends BaseMapper<ItemRow> {}

    @Override
    public int balance(int customer) {
        return wallets.selectById(customer).balance;
    }

    @Override
    public void setBalance(int customer, int balance) {
        WalletRow row = new WalletRow();
        row.id = customer;
        row.balance = balance;
        wallets.updateById(row);
    }

    @Override
    public List<String> items(int customer) {
        return items.selectByMap(Map.of("customer_id", customer)).stream()
                .map(row -> row.id)
                .toList();
    }

    @Override
    public void insert(int customer, String item) {
        ItemRow row = new ItemRow();
        row.id = item;
        row.customerId = customer;
        items.insert(row);
    }

    @Override
    public void delete(String item) {
        items.deleteById(item);
    }
}
