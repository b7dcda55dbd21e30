package dev.banyan.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** The application of {@link UnchangedApplicationTest}. It prints what Spring has selected, by reflection, to run on any version. */
@EnableAutoConfiguration
public class ProbeApplication {
    static final String FACT = "fact: ";
    private static final String WEB = "org.springframework.web.";

    /** The first argument is a URL to fetch if the starter is present. */
    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(ProbeApplication.class, arguments)) {
            ConditionEvaluationReport report = ConditionEvaluationReport.get(context.getBeanFactory());
            report.getConditionAndOutcomesBySource()
                    .forEach((source, outcomes) -> print(outcomes.isFullMatch() ? "matched" : "unmatched", source));
            report.getUnconditionalClasses().forEach(type -> print("unconditional", type));
            report.getExclusions().forEach(type -> print("excluded", type));
            for (String name : context.getBeanDefinitionNames()) {
                print("bean", name);
            }
            printWebStack(context);
            if (context.containsBean("jacksonObjectMapper")) {
                Jackson.printModules(context);
            }
            if (context.containsBean("banyanGroup")) {
                Node.use(context, URI.create(arguments[0]));
            }
        }
    }

    private static void printWebStack(ConfigurableApplicationContext context) throws ReflectiveOperationException {
        for (Object client : clients(context, WEB + "client.RestClient")) {
            printTypes(client, "clientRequestFactory");
            printTypes(client, "messageConverters");
        }
        for (Object client : clients(context, WEB + "reactive.function.client.WebClient")) {
            printTypes(client, "exchangeFunction.connector");
            printTypes(client, "exchangeFunction.strategies.readers");
            printTypes(client, "exchangeFunction.strategies.writers");
        }
        if (context.containsBean("requestMappingHandlerAdapter")) {
            printTypes(
                    context.getBean("requestMappingHandlerAdapter"),
                    context.containsBean("dispatcherServlet") ? "messageConverters" : "messageReaders");
        }
    }

    /** Returns a client with the framework's defaults, and one from each builder that Spring Boot has configured. */
    private static List<Object> clients(ConfigurableApplicationContext context, String type)
            throws ReflectiveOperationException {
        List<Object> clients = new ArrayList<>();
        if (ClassUtils.isPresent(type, null)) {
            clients.add(Class.forName(type).getMethod("create").invoke(null));
            Class<?> builder = Class.forName(type + "$Builder");
            for (Object bean : context.getBeansOfType(builder).values()) {
                clients.add(builder.getMethod("build").invoke(bean));
            }
        }
        return clients;
    }

    private static void printTypes(Object owner, String field) {
        print(field, types(new DirectFieldAccessor(owner).getPropertyValue(field)));
    }

    private static String types(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(ProbeApplication::types).toList().toString();
        }
        DirectFieldAccessor fields = new DirectFieldAccessor(value);
        return Stream.of("encoder", "decoder")
                .filter(fields::isReadableProperty)
                .map(fields::getPropertyValue)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(value)
                .getClass()
                .getSimpleName();
    }

    private static void print(String kind, Object value) {
        System.out.println(FACT + kind + " " + value);
    }

    /** Loaded only if the application has Jackson 2. */
    private static final class Jackson {
        static void printModules(ConfigurableApplicationContext context) {
            context.getBean(ObjectMapper.class).getRegisteredModuleIds().forEach(id -> print("module", id));
            ObjectMapper.findModules().forEach(module -> print("service", module.getModuleName()));
        }
    }

    /** Loaded only with the starter. It uses every bundled library. */
    private static final class Node {
        record Price(Instant at, Optional<String> note, double amount) {}

        static void use(ConfigurableApplicationContext context, URI url) throws IOException {
            context.getBean(Group.class)
                    .fetch(url, FetchOptions.defaults())
                    .toCompletableFuture()
                    .join();
            TopicCodec<Price> codec = TopicCodec.cbor(Price.class);
            System.out.println(codec.decode(codec.encode(new Price(Instant.EPOCH, Optional.of("net"), 1.5))));
            System.out.println("Scala: "
                    + StandardCharsets.UTF_8.decode(
                            TopicCodec.json(Object.class).encode(scala.Option.apply(7))));
        }
    }
}
