/**
 * Writes, lists, reads or removes a tree through java.nio.file, for {@code bench/run archive}. The arguments are the
 * step, the source of the files, the tree, and for a volume its metadata device and its data device.
 */
void main(String[] args) throws IOException {
    try (FileSystem volume =
            args.length > 3 ? FileSystems.newFileSystem(Path.of(args[4]), Map.of("metadev_path", args[3])) : null) {
        Path source = Path.of(args[1]);
        Path tree = volume == null ? Path.of(args[2]) : volume.getPath(args[2]);
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(args[0].equals("write") ? source : tree)) {
            paths = walk.toList();
        }
        for (Path path : args[0].equals("remove") ? paths.reversed() : paths) {
            switch (args[0]) {
                case "write" -> Files.copy(path, tree.resolve(source.relativize(path).toString()));
                case "list" -> IO.println(path + " " + Files.size(path));
                case "read" -> read(path);
                case "remove" -> Files.delete(path);
                default -> throw new IllegalArgumentException("there is no step " + args[0]);
            }
        }
    }
}

void read(Path path) throws IOException {
    if (Files.isRegularFile(path)) {
        try (InputStream contents = Files.newInputStream(path)) {
            contents.transferTo(OutputStream.nullOutputStream());
        }
    }
}
