package dev.banyan.server.cli.options;

import dev.banyan.overlay.NodeRole;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses {@code core} or {@code edge}. */
public final class RoleConverter implements ITypeConverter<NodeRole> {
    @Override
    public NodeRole convert(String text) {
        for (NodeRole role : NodeRole.values()) {
            if (role.text().equals(text)) {
                return role;
            }
        }
        throw new TypeConversionException("must be core or edge, was '" + text + "'");
    }
}
