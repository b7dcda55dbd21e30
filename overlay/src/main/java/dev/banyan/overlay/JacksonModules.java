package dev.banyan.overlay;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import com.fasterxml.jackson.module.scala.DefaultScalaModule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects the Jackson modules for application values. The bundled ones are not services, so that the application's mappers ignore them. */
final class JacksonModules {
    private JacksonModules() {}

    /** Returns the bundled modules that the application lacks, and then its own, which take precedence. */
    static List<Module> find(ClassLoader loader) {
        List<Module> modules = new ArrayList<>(List.of(new Jdk8Module(), new ParameterNamesModule()));
        try {
            Scala.module().ifPresent(modules::add);
        } catch (NoClassDefFoundError | ClassNotFoundException expected) {
            // The application has excluded the support for Scala types.
        }
        List<Module> own = ObjectMapper.findModules(loader);
        List<String> names = own.stream().map(module -> module.getClass().getSimpleName()).toList();
        modules.removeIf(module -> names.contains(module.getClass().getSimpleName()));
        modules.addAll(own);
        return modules;
    }

    /** A separate class, so that the enclosing one links without the module. */
    private static final class Scala {
        /** The module rejects any other minor version of Jackson. */
        static Optional<Module> module() throws ClassNotFoundException {
            Class.forName("com.thoughtworks.paranamer.Paranamer");
            Module module = new DefaultScalaModule();
            Version jackson = PackageVersion.VERSION;
            return module.version().getMinorVersion() == jackson.getMinorVersion()
                    ? Optional.of(module)
                    : Optional.empty();
        }
    }
}
