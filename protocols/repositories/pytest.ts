/** Files that only pytest reads. Each configures pytest even if it is empty. */
export const PYTEST_FILES: readonly string[] = ['pytest.toml', '.pytest.toml', 'pytest.ini', '.pytest.ini'];
