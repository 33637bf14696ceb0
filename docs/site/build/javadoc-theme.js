// Runs in each page of the Javadoc: applies the theme that the reader chose in the book, or else the system's.
{
  const chosen = localStorage.getItem('vitepress-theme-appearance') ?? 'auto';
  const isDark = chosen === 'auto' ? matchMedia('(prefers-color-scheme: dark)').matches : chosen === 'dark';
  document.documentElement.classList.toggle('dark', isDark);
}
